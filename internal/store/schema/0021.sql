-- By the minute first, so that a commit changes the same few pages however long the trail is.
DROP INDEX trail_actor;
CREATE INDEX trail_actor ON trail ((at/60000), actor);
