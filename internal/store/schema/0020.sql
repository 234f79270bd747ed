-- Passkeys, invitations and tokens of the console. It holds no secret: the id of the last two is a hash.
CREATE TABLE credentials (
  id      TEXT PRIMARY KEY,
  kind    TEXT NOT NULL,
  account TEXT NOT NULL,
  expires BIGINT NOT NULL, -- 0: never
  detail  TEXT NOT NULL    -- JSON
);

-- The rest lets a page be read in a time that does not depend on how many incidents there are.
ALTER TABLE incidents ADD COLUMN verdict TEXT NOT NULL DEFAULT ''; -- the ledger's last one
CREATE INDEX incidents_verdict ON incidents (verdict, highest, opened, id);
CREATE INDEX incidents_name ON incidents (name, opened, id);
CREATE INDEX incidents_of ON incidents (cluster, subject, opened, id);

-- Where the requests came from that rules have decided about.
CREATE TABLE places (
  address  TEXT NOT NULL,
  opened   BIGINT NOT NULL, -- the incident's
  incident TEXT NOT NULL,
  PRIMARY KEY (address, opened, incident)
) /* clustered */;
CREATE INDEX places_opened ON places (opened);

-- Each response that rules asked for in an incident, as the ledger has it.
CREATE TABLE asks (
  incident TEXT NOT NULL,
  action   TEXT NOT NULL,
  day      BIGINT NOT NULL, -- its begin, of the first time
  rule     TEXT NOT NULL,
  fate     BIGINT NOT NULL, -- see store.AskFate
  verdict  TEXT NOT NULL,
  PRIMARY KEY (incident, action)
);
CREATE INDEX asks_verdict ON asks (action, fate, verdict, day);

-- The rows of asks, counted.
CREATE TABLE tallies (
  day     BIGINT NOT NULL,
  action  TEXT NOT NULL,
  rule    TEXT NOT NULL,
  fate    BIGINT NOT NULL,
  verdict TEXT NOT NULL,
  n       BIGINT NOT NULL,
  PRIMARY KEY (day, action, rule, fate, verdict)
) /* clustered */;
