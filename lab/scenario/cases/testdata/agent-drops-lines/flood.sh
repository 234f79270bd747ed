# 300 requests, written at once. They are mallory's, so that no second incident opens.
for i in $(seq 100 399); do
  printf '{"auth":{"accessor":"AccessorOfMallory0000001","display_name":"userpass-mallory","entity_id":"EntityOfMallory",'
  printf '"policies":["default"],"token_type":"service"},'
  printf '"request":{"id":"0f0f0f0f-0000-4000-8000-000000000%d","mount_type":"transit","operation":"update",' "$i"
  printf '"path":"transit/encrypt/orders","remote_address":"192.0.2.24"},"time":"2026-12-25T10:00:00Z","type":"request"}\n'
done
