-- What a queue shows of an incident without reading its alerts. Older incidents have no type.
ALTER TABLE incidents ADD COLUMN type TEXT NOT NULL DEFAULT '';
ALTER TABLE incidents ADD COLUMN actor TEXT NOT NULL DEFAULT '';
ALTER TABLE incidents ADD COLUMN severity BIGINT NOT NULL DEFAULT 0; -- 0 low to 3 critical
ALTER TABLE incidents ADD COLUMN closed BIGINT NOT NULL DEFAULT 0; -- when it got its last verdict
UPDATE incidents SET severity=CASE highest WHEN 'seal' THEN 3 WHEN 'notify' THEN 1 ELSE 2 END WHERE highest NOT IN ('record', 'watch');
UPDATE incidents SET closed=last WHERE verdict<>'';
-- The queue: incidents that have paged since their last verdict.
CREATE INDEX incidents_queue ON incidents (severity, last, id) WHERE grave>closed;
