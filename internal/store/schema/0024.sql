-- The usage index: who used what, and when last. See package usage.
CREATE TABLE usage (
  cluster  TEXT NOT NULL,
  kind     TEXT NOT NULL,
  path     TEXT NOT NULL,
  op       TEXT NOT NULL,
  subject  TEXT NOT NULL,
  first    BIGINT NOT NULL,
  last     BIGINT NOT NULL,
  n        BIGINT NOT NULL,
  address  TEXT NOT NULL,
  request  TEXT NOT NULL,
  policies TEXT NOT NULL, -- JSON
  PRIMARY KEY (cluster, kind, path, op, subject)
) /* clustered */;
CREATE INDEX usage_subject ON usage (cluster, subject, kind, op);
CREATE INDEX usage_last ON usage (last);

CREATE TABLE usage_identities (
  cluster  TEXT NOT NULL,
  subject  TEXT NOT NULL,
  name     TEXT NOT NULL,
  folded   TEXT NOT NULL, -- the name in lower case
  verified BIGINT NOT NULL,
  job      BIGINT NOT NULL,
  first    BIGINT NOT NULL,
  last     BIGINT NOT NULL,
  n        BIGINT NOT NULL,
  address  TEXT NOT NULL,
  secrets  BIGINT NOT NULL,
  capped   BIGINT NOT NULL,
  PRIMARY KEY (cluster, subject)
) /* clustered */;
CREATE INDEX usage_identities_name ON usage_identities (cluster, folded, subject);
CREATE INDEX usage_identities_last ON usage_identities (last);
CREATE INDEX usage_identities_capped ON usage_identities (cluster, capped) WHERE capped=1;

-- The periods that the index has counted, and those in which records were lost.
CREATE TABLE usage_spans (
  cluster TEXT NOT NULL,
  origin  TEXT NOT NULL, -- live, learned or lost
  first   BIGINT NOT NULL,
  last    BIGINT NOT NULL,
  PRIMARY KEY (cluster, origin, first)
) /* clustered */;

-- What is committed, and not yet summed up in the tables above.
CREATE TABLE usage_journal (
  seq     BIGINT PRIMARY KEY,
  cluster TEXT NOT NULL,
  entry   BYTEA NOT NULL -- with its version
);
