-- The credential graph. A row of offspring is an edge; one without a kind is a token, a lease or a batch orphan.
ALTER TABLE offspring ADD COLUMN kind TEXT NOT NULL DEFAULT '';
ALTER TABLE offspring ADD COLUMN detail TEXT NOT NULL DEFAULT ''; -- JSON, with its version
CREATE INDEX offspring_child ON offspring (cluster, child);

-- Where each credential was presented.
CREATE TABLE uses (
  cluster    TEXT NOT NULL,
  credential TEXT NOT NULL,
  address    TEXT NOT NULL,
  first      BIGINT NOT NULL,
  last       BIGINT NOT NULL, -- exact to a day
  PRIMARY KEY (cluster, credential, address)
);
CREATE INDEX uses_last ON uses (last);
