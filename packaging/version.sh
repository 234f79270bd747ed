#!/bin/sh
# Prints the version of what is built here: the tag's (v1.2.0-rc1 is 1.2.0~rc1), or for a commit without a tag one between
# the last release and the next (0.2.1~gitDATE.HASH after 0.2.0), as Go numbers modules.
set -eu
cd "$(dirname "$0")/.."
# sudo make install runs in a clone of another user, which git refuses to read, and must leave no file of root's in it.
export GIT_CONFIG_COUNT=1 GIT_CONFIG_KEY_0=safe.directory GIT_CONFIG_VALUE_0="$(pwd -P)" GIT_OPTIONAL_LOCKS=0
commit=$(git rev-parse HEAD)
if tag=$(git describe --tags --exact-match --match 'v[0-9]*' 2>/dev/null); then
  version=$(printf %s "${tag#v}" | tr - '~')
else
  date=$(TZ=UTC0 git log -1 --format=%cd --date=format-local:%Y%m%d%H%M%S)
  last=$(git describe --tags --abbrev=0 --match 'v[0-9]*' 2>/dev/null || echo v0.2.0) # a clone may lack the tags
  last=${last#v}
  case $last in
    *-*) next=$(printf %s "$last" | tr - '~'). ;;
    *) next=${last%.*}.$((${last##*.} + 1))~ ;;
  esac
  version=${next}git$date.$(printf %.10s "$commit") # not git's own abbreviation: that depends on the clone
fi
changed=$(git status --porcelain --untracked-files=no)
echo "$version${changed:++changed}"
