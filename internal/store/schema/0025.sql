-- Decoy credentials. See package decoy.
CREATE TABLE decoys (
  id      TEXT PRIMARY KEY,
  created BIGINT NOT NULL,
  detail  TEXT NOT NULL -- JSON, with its version
);

-- The last versions of each secret, as fingerprints. See package fingerprint.
CREATE TABLE secret_histories (
  cluster TEXT NOT NULL,
  secret  TEXT NOT NULL,
  device  BIGINT NOT NULL,
  last    BIGINT NOT NULL,
  detail  TEXT NOT NULL, -- JSON, with its version
  PRIMARY KEY (cluster, secret, device)
);
CREATE INDEX secret_histories_last ON secret_histories (last);

-- Which histories have a fingerprint. The history decides: a row here may outlive it.
CREATE TABLE secret_fingerprints (
  fingerprint BIGINT NOT NULL,
  cluster     TEXT NOT NULL,
  secret      TEXT NOT NULL,
  last        BIGINT NOT NULL, -- exact to a day
  PRIMARY KEY (fingerprint, cluster, secret)
) /* clustered */;
CREATE INDEX secret_fingerprints_last ON secret_fingerprints (last);

CREATE TABLE token_fingerprints (
  fingerprint BIGINT NOT NULL,
  cluster     TEXT NOT NULL,
  credential  TEXT NOT NULL, -- its id in the credential graph
  subject     TEXT NOT NULL,
  name        TEXT NOT NULL,
  last        BIGINT NOT NULL, -- exact to a day
  PRIMARY KEY (fingerprint, cluster)
) /* clustered */;
CREATE INDEX token_fingerprints_last ON token_fingerprints (last);

-- When an audit device was enabled, and so got a new key.
CREATE TABLE rekeyings (
  cluster TEXT NOT NULL,
  at      BIGINT NOT NULL,
  PRIMARY KEY (cluster, at)
);
