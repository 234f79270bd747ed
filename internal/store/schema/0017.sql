-- The daemon asks at its start for the latest time of an alert. alerts_kept finds it for all alerts but these few, which
-- are dated ahead.
CREATE INDEX alerts_ahead ON alerts (at) WHERE at>kept;
