-- Dedupe has a table of its own, so that a routine alert needs no row in alerts. New rows go to its end.
CREATE TABLE handled (
  at   BIGINT NOT NULL, -- the alert's own timestamp
  hash BIGINT NOT NULL, -- the first 8 bytes of its key
  kept BIGINT NOT NULL,
  PRIMARY KEY (at, hash)
) /* clustered */;
CREATE INDEX handled_kept ON handled (kept);

-- The routine requests of the last hour. An incident moves those of its actor into alerts.
CREATE TABLE trail (
  actor    BIGINT NOT NULL, -- the first 8 bytes of the SHA-256 of cluster and subject
  at       BIGINT NOT NULL,
  key      BYTEA NOT NULL,
  alert_id TEXT NOT NULL,
  incident TEXT NOT NULL,
  brief    BYTEA NOT NULL,  -- package grounds
  kept     BIGINT NOT NULL
);
CREATE INDEX trail_actor ON trail (actor, at);
CREATE INDEX trail_kept ON trail (kept);

ALTER TABLE incidents ADD COLUMN grave BIGINT NOT NULL DEFAULT 0; -- when a rule last asked to tell people, or for more
UPDATE incidents SET grave=last WHERE highest NOT IN ('record', 'watch');
CREATE INDEX incidents_last ON incidents (last);
CREATE INDEX incidents_opened ON incidents (cluster, opened);

DROP INDEX alerts_ahead;
CREATE INDEX alerts_id ON alerts (alert_id);
CREATE INDEX alerts_subject ON alerts (cluster, subject, at) WHERE incident='';

-- 1: the alert belongs to no incident, but led up to one. It is evidence, and is not deleted to make room.
ALTER TABLE alerts ADD COLUMN leads BIGINT NOT NULL DEFAULT 0;
UPDATE alerts SET leads=1 WHERE key IN (SELECT a.key FROM incidents AS n CROSS JOIN alerts AS a
  WHERE a.cluster=n.cluster AND a.subject=n.subject AND a.incident='' AND a.at BETWEEN n.opened-3600000 AND n.opened);
CREATE INDEX alerts_spare ON alerts (kept) WHERE incident='' AND leads=0;
