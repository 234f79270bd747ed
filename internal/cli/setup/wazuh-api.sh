
# Makes the policy, the role and the user of custom-vault at the Wazuh API. It stops at one that is there already.
# No secret is in the arguments of a program: printf is part of bash.
set -euo pipefail
password=$(<"${1:?name a file with the password of $admin}")
files=$(dirname "$0")/$files

post() { curl -sS --max-time 30 --cacert "$files/wazuh-api.pem" --connect-to "$via" -X POST -H @<(printf 'Authorization: %s\n' "$login") "$address/security/$1" "${@:2}"; }

# add PATH [OPTIONS OF CURL...] prints the id of what it has made.
add() {
  local answer
  answer=$(post "$@" -H 'Content-Type: application/json')
  [[ $answer =~ \"error\":\ ?0 && $answer =~ \"id\":\ ?([0-9]+) ]] || { echo "$1: $answer" >&2; return 1; }
  echo "${BASH_REMATCH[1]}"
}

login="Basic $(printf %s "$admin:$password" | base64 -w 0)"
login="Bearer $(post 'user/authenticate?raw=true' --fail)"
policy_id=$(add policies -d "{\"name\":\"$role\",\"policy\":$policy}")
role_id=$(add roles -d "{\"name\":\"$role\"}")
add "roles/$role_id/policies?policy_ids=$policy_id" >/dev/null
user_id=$(printf '{"username":"%s","password":"%s"}' "$user" "$(sed 's/["\\]/\\&/g' "$files/secrets/wazuh-api-password")" | add users -d @-)
add "users/$user_id/roles?role_ids=$role_id" >/dev/null
echo "The Wazuh API has the user $user now."
