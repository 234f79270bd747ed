# What the client uses of the Wazuh server API 4.14, as requests to a real one have shown it. `make contract` takes
# Wazuh's own description instead, which is under another licence than this project.
openapi: 3.0.0
info: {title: Wazuh server API, version: 4.14.4}
paths:
  /:
    get:
      responses:
        "200": {$ref: "#/components/responses/Object"}
        "401": {$ref: "#/components/responses/Problem"}
  /security/user/authenticate:
    parameters: [{$ref: "#/components/parameters/raw"}]
    post: &login
      responses:
        "200":
          description: a token
          content:
            application/json:
              schema:
                type: object
                required: [data, error]
                properties:
                  data: {type: object, required: [token], properties: {token: {type: string}}}
                  error: {type: integer}
            text/plain: {schema: {type: string}}
        "401": {$ref: "#/components/responses/Problem"}
        "403": {$ref: "#/components/responses/Problem"}
        "429": {$ref: "#/components/responses/Problem"}
    get: *login
  /active-response:
    put:
      parameters: [{$ref: "#/components/parameters/agents_list"}, {$ref: "#/components/parameters/pretty"}, {$ref: "#/components/parameters/wait_for_complete"}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [command]
              additionalProperties: false
              properties:
                command: {type: string, pattern: '^!?[\w\-.\\/:]+$'}
                arguments: {type: array, items: {type: string}}
                alert: {type: object}
      responses: &listing
        "200": {$ref: "#/components/responses/Items"}
        "400": {$ref: "#/components/responses/Problem"}
        "401": {$ref: "#/components/responses/Problem"}
        "403": {$ref: "#/components/responses/Problem"}
        "429": {$ref: "#/components/responses/Problem"}
        "500": {$ref: "#/components/responses/Problem"}
  /agents:
    get:
      parameters:
        - {$ref: "#/components/parameters/agents_list"}
        - {$ref: "#/components/parameters/pretty"}
        - {$ref: "#/components/parameters/wait_for_complete"}
        - {name: select, in: query, style: form, explode: false, schema: {type: array, items: {type: string}}}
        - {name: status, in: query, style: form, explode: false, schema: {type: array, items: {type: string}}}
        - {name: limit, in: query, schema: {type: integer, minimum: 1, maximum: 100000}}
        - {name: offset, in: query, schema: {type: integer, minimum: 0}}
        - {name: name, in: query, schema: {type: string}}
        - {name: group, in: query, schema: {type: string}}
      responses: *listing
  /agents/{agent}/config/{component}/{configuration}:
    parameters:
      - {name: agent, in: path, required: true, schema: {type: string, pattern: '^\d{3,}$'}}
      - {name: component, in: path, required: true, schema: {type: string, enum: [com, logcollector]}}
      - {name: configuration, in: path, required: true, schema: {type: string, enum: [active-response, localfile, internal]}}
    get:
      parameters: [{$ref: "#/components/parameters/pretty"}, {$ref: "#/components/parameters/wait_for_complete"}]
      responses: &object
        "200": {$ref: "#/components/responses/Object"}
        "400": {$ref: "#/components/responses/Problem"}
        "401": {$ref: "#/components/responses/Problem"}
        "403": {$ref: "#/components/responses/Problem"}
        "404": {$ref: "#/components/responses/Problem"}
        "429": {$ref: "#/components/responses/Problem"}
        "500": {$ref: "#/components/responses/Problem"}
  /agents/{agent}/stats/logcollector:
    parameters:
      - {name: agent, in: path, required: true, schema: {type: string, pattern: '^\d{3,}$'}}
    get:
      parameters: [{$ref: "#/components/parameters/pretty"}, {$ref: "#/components/parameters/wait_for_complete"}]
      responses: *object
  /security/users/me/policies:
    get:
      parameters: [{$ref: "#/components/parameters/pretty"}]
      responses: *object
  /security/{list}:
    parameters: [{$ref: "#/components/parameters/list"}, {$ref: "#/components/parameters/pretty"}, {$ref: "#/components/parameters/wait_for_complete"}]
    get:
      parameters: [{name: limit, in: query, schema: {type: integer, minimum: 1, maximum: 100000}}, {name: search, in: query, schema: {type: string}}]
      responses: *listing
    post:
      requestBody: &described
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              properties:
                name: {type: string, maxLength: 64}
                username: {type: string, minLength: 4, maxLength: 64}
                password: {type: string}
                policy:
                  type: object
                  required: [actions, resources, effect]
                  properties:
                    actions: {type: array, items: {type: string}}
                    resources: {type: array, items: {type: string}}
                    effect: {type: string, enum: [allow, deny]}
      responses: *listing
    delete:
      parameters: [{$ref: "#/components/parameters/user_ids"}, {$ref: "#/components/parameters/role_ids"}, {$ref: "#/components/parameters/policy_ids"}]
      responses: *listing
  /security/{list}/{id}:
    parameters: [{$ref: "#/components/parameters/list"}, {$ref: "#/components/parameters/id"}, {$ref: "#/components/parameters/pretty"}]
    put:
      requestBody: *described
      responses: *listing
  /security/{list}/{id}/{linked}:
    parameters:
      - {$ref: "#/components/parameters/list"}
      - {$ref: "#/components/parameters/id"}
      - {name: linked, in: path, required: true, schema: {type: string, enum: [roles, policies]}}
    post:
      parameters: [{$ref: "#/components/parameters/role_ids"}, {$ref: "#/components/parameters/policy_ids"}, {$ref: "#/components/parameters/pretty"}]
      responses: *listing
components:
  parameters:
    list: {name: list, in: path, required: true, schema: {type: string, enum: [users, roles, policies]}}
    id: {name: id, in: path, required: true, schema: {type: integer}}
    user_ids: {name: user_ids, in: query, style: form, explode: false, schema: {type: array, items: {type: string}}}
    role_ids: {name: role_ids, in: query, style: form, explode: false, schema: {type: array, items: {type: string}}}
    policy_ids: {name: policy_ids, in: query, style: form, explode: false, schema: {type: array, items: {type: string}}}
    pretty: {name: pretty, in: query, schema: {type: boolean}}
    raw: {name: raw, in: query, schema: {type: boolean}}
    wait_for_complete: {name: wait_for_complete, in: query, schema: {type: boolean}}
    agents_list: {name: agents_list, in: query, style: form, explode: false, schema: {type: array, items: {type: string, pattern: '^\d{3,}$'}}}
  responses:
    Object:
      description: one thing
      content:
        application/json:
          schema: {type: object, required: [data], properties: {data: {type: object}, message: {type: string}, error: {type: integer}}}
    Items:
      description: what was done, and what was not
      content:
        application/json:
          schema:
            type: object
            required: [data, message, error]
            properties:
              message: {type: string}
              error: {type: integer, enum: [0, 1, 2]}
              data:
                type: object
                required: [affected_items, total_affected_items, total_failed_items, failed_items]
                properties:
                  affected_items: {type: array, items: {}}
                  total_affected_items: {type: integer}
                  total_failed_items: {type: integer}
                  failed_items:
                    type: array
                    items:
                      type: object
                      required: [error, id]
                      properties:
                        error: {type: object, required: [code, message], properties: {code: {type: integer}, message: {type: string}}}
                        id: {type: array, items: {type: string}}
    Problem:
      description: why it was not done
      content:
        application/json:
          schema:
            type: object
            required: [title, detail]
            properties: {title: {type: string}, detail: {type: string}, error: {type: integer}}
