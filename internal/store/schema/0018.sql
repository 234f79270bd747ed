-- When a plan was first observed to have had an effect; 0: never. Only such a plan costs budget.
ALTER TABLE plans ADD COLUMN effect BIGINT NOT NULL DEFAULT 0;
UPDATE plans SET effect=started WHERE state IN ('closed','partly');

ALTER TABLE offspring ADD COLUMN entity TEXT NOT NULL DEFAULT '';  -- of the token that made it
ALTER TABLE offspring ADD COLUMN address TEXT NOT NULL DEFAULT ''; -- that the request came from
ALTER TABLE offspring ADD COLUMN expires BIGINT NOT NULL DEFAULT 0; -- of a batch orphan; 0: it is none
CREATE INDEX offspring_entity ON offspring (cluster, entity) WHERE entity<>'';
