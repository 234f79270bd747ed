-- What a queue shows of an incident without reading its alerts. Older incidents have no type.
ALTER TABLE incidents ADD COLUMN type TEXT NOT NULL DEFAULT '';
ALTER TABLE incidents ADD COLUMN actor TEXT NOT NULL DEFAULT '';
ALTER TABLE incidents ADD COLUMN severity BIGINT NOT NULL DEFAULT 0; -- 0 low to 3 critical
ALTER TABLE incidents ADD COLUMN closed BIGINT NOT NULL DEFAULT 0; -- when it got its last verdict
UPDATE incidents SET severity=CASE highest WHEN 'seal' THEN 3 WHEN 'notify' THEN 1 ELSE 2 END WHERE highest NOT IN ('record', 'watch');
UPDATE incidents SET closed=last WHERE verdict<>'';
-- The queue: incidents that have paged since their last verdict, by store.Urgency.
ALTER TABLE incidents ADD COLUMN urgency BIGINT NOT NULL DEFAULT 2;
UPDATE incidents SET urgency=CASE (SELECT kind FROM ledger WHERE incident=incidents.id AND incident<>''
  AND kind IN ('asked', 'answered', 'proved', 'unproved', 'reopened') ORDER BY seq DESC LIMIT 1)
  WHEN 'asked' THEN 4 WHEN 'unproved' THEN 3 WHEN 'reopened' THEN 3 ELSE 2 END WHERE grave>closed;
CREATE INDEX incidents_queue ON incidents (urgency, severity, last, id) WHERE grave>closed;
