-- What managers need to work together. These tables are not in the store's schema: migrations run under the lease, and a
-- manager of the release before has to go on handing over its alerts. So they only ever gain columns with defaults.
SELECT pg_advisory_xact_lock(hashtext('custom-vault tables')); -- two first starts at once

CREATE TABLE IF NOT EXISTS lease (
  one      BOOLEAN PRIMARY KEY CHECK (one),
  holder   TEXT NOT NULL, -- managers.id
  fence    BIGINT NOT NULL,
  timeline TEXT NOT NULL,
  until    TIMESTAMPTZ NOT NULL
);
INSERT INTO lease SELECT true, '', 0, '', '-infinity' WHERE NOT EXISTS (SELECT FROM lease);

CREATE TABLE IF NOT EXISTS managers (
  id      TEXT PRIMARY KEY,
  name    TEXT NOT NULL,
  card    TEXT NOT NULL,        -- JSON: what it says of itself
  seen    TIMESTAMPTZ NOT NULL, -- its last heartbeat
  retired BOOLEAN NOT NULL      -- nobody waits for it any more
);

-- Each manager has one stream of parcels, which only it appends to.
CREATE TABLE IF NOT EXISTS streams (
  manager       TEXT PRIMARY KEY,
  cursors       TEXT NOT NULL,        -- JSON: how far its files are handed over
  caught_up     TIMESTAMPTZ NOT NULL, -- until when all of alerts.json is
  head          BIGINT NOT NULL,      -- seq of the last parcel
  total         BIGINT NOT NULL,      -- bytes of the lines in all parcels so far
  trimmed       BIGINT NOT NULL,      -- the same two of the parcels that were deleted
  trimmed_total BIGINT NOT NULL
);

CREATE TABLE IF NOT EXISTS inbox (
  manager TEXT NOT NULL,
  seq     BIGINT NOT NULL,
  start   BIGINT NOT NULL, -- streams.total before it
  parcel  BYTEA NOT NULL,
  PRIMARY KEY (manager, seq)
);

CREATE TABLE IF NOT EXISTS halts (
  manager TEXT PRIMARY KEY, -- that has a halt file; empty for enrich halt
  why     TEXT NOT NULL
);

-- When a person last ended the halt, in Unix milliseconds. A halt that is gone without that was lost with its commit.
CREATE TABLE IF NOT EXISTS resumed (
  one BOOLEAN PRIMARY KEY CHECK (one),
  at  BIGINT NOT NULL
);

-- Commands on their way to the leading manager.
CREATE TABLE IF NOT EXISTS calls (
  id      TEXT PRIMARY KEY,
  request BYTEA NOT NULL,
  expires TIMESTAMPTZ NOT NULL,
  taken   BOOLEAN NOT NULL,
  answer  BYTEA
);

-- Copies of the leaders' files of responses that a slow store has not taken. The next leader adopts them.
CREATE TABLE IF NOT EXISTS spools (
  name    TEXT PRIMARY KEY,
  version BIGINT NOT NULL,
  text    BYTEA NOT NULL
);

-- Lines of each manager's log of its requests to Vault.
CREATE TABLE IF NOT EXISTS request_log (
  seq     BIGINT GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
  manager TEXT NOT NULL,
  place   TEXT NOT NULL UNIQUE, -- segment and offset
  line    TEXT NOT NULL,
  added   TIMESTAMPTZ NOT NULL
);
