package wazuhapi

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"custom-vault/internal/platform/wait"
)

// Right allows an action on a resource, such as active-response:command on agent:id:001.
type Right struct{ Action, Resource string }

func (r Right) String() string { return r.Action + " on " + r.Resource }

func compareRights(a, b Right) int { return strings.Compare(a.String(), b.String()) }

// call is do with the call's deadline. A change of rights can end the administrator's own token, and also those that it
// gets in the same second. So call asks once more when that second is over.
func (c *Client) call(ctx context.Context, req request) (answer, error) {
	ctx, done, err := c.begin(ctx)
	if err != nil {
		return answer{}, err
	}
	defer done()
	got, failed := c.do(ctx, req)
	if failed != nil && failed.Reason == ReasonTokenRefused && wait.For(ctx, time.Second) {
		got, failed = c.do(ctx, req)
	}
	if failed != nil {
		return answer{}, failed
	}
	return got, nil
}

// kind is one of the three lists in which the API keeps who may do what.
type kind struct{ path, ids string }

func policies() kind { return kind{"/security/policies", "policy_ids"} }
func roles() kind    { return kind{"/security/roles", "role_ids"} }
func users() kind    { return kind{"/security/users", "user_ids"} }

// entry is an item of one of them.
type entry struct {
	ID       int    `json:"id"`
	Name     string `json:"name"`
	Username string `json:"username"`
	Roles    []int  `json:"roles"`    // of a user
	Policies []int  `json:"policies"` // of a role
	Policy   allow  `json:"policy"`
}

// allow is what a policy says.
type allow struct {
	Actions   []string `json:"actions"`
	Resources []string `json:"resources"`
	Effect    string   `json:"effect"`
}

// find looks for the entry of that name; nil: there is none.
func (c *Client) find(ctx context.Context, in kind, name string) (*entry, error) {
	found, err := c.entries(ctx, request{method: http.MethodGet, path: in.path, repeatable: true, query: "limit=500&search=" + url.QueryEscape(name)})
	if err != nil {
		return nil, err
	}
	if at := slices.IndexFunc(found, func(e entry) bool { return e.Name == name || e.Username == name }); at >= 0 {
		return &found[at], nil
	}
	return nil, nil
}

// entries are those that a request lists as affected. One that it lists as failed is an error.
func (c *Client) entries(ctx context.Context, req request) ([]entry, error) {
	got, err := c.call(ctx, req)
	if err != nil {
		return nil, err
	}
	affected, failed, err := readItems[entry](got.body)
	if err != nil {
		return nil, badAnswer(got.address, req, err.Error())
	}
	for _, f := range failed {
		return nil, &Error{Call: req.call(), Address: got.address, Reason: ReasonBadRequest, Delivery: Refused, Status: http.StatusOK, Code: f.Error.Code,
			Detail: printable(redact(f.Error.Message, got.token))}
	}
	return affected, nil
}

// put makes the entry of a name, or changes the one that is there.
func (c *Client) put(ctx context.Context, in kind, there *entry, body any) (*entry, error) {
	text, err := json.Marshal(body)
	if err != nil {
		return nil, err
	}
	req := request{method: http.MethodPost, path: in.path, body: text}
	if there != nil {
		req.method, req.path = http.MethodPut, in.path+"/"+strconv.Itoa(there.ID)
	}
	made, err := c.entries(ctx, req)
	if err != nil {
		return nil, err
	}
	if len(made) != 1 {
		return nil, fmt.Errorf("%s: the API does not say what it has made", req.call())
	}
	return &made[0], nil
}

// Granted lists what a role of that name allows the user of the other name. there is true if there is the user or the
// role, be it without any right. The client's user has to be an administrator.
func (c *Client) Granted(ctx context.Context, user, role string) (rights []Right, there bool, err error) {
	account, errUser := c.find(ctx, users(), user)
	group, errRole := c.find(ctx, roles(), role)
	policy, errPolicy := c.find(ctx, policies(), role)
	if err := errors.Join(errUser, errRole, errPolicy); err != nil {
		return nil, false, err
	}
	if account != nil && group != nil && policy != nil && slices.Contains(account.Roles, group.ID) && slices.Contains(group.Policies, policy.ID) {
		for _, action := range policy.Policy.Actions {
			for _, resource := range policy.Policy.Resources {
				rights = append(rights, Right{action, resource})
			}
		}
	}
	slices.SortFunc(rights, compareRights)
	return rights, account != nil || group != nil || policy != nil, nil
}

// Grant makes a user who has a role, whose policy has the role's name and allows these actions on these resources, and
// nothing else. What is there already is changed. The client's user has to be an administrator.
func (c *Client) Grant(ctx context.Context, user, role string, password []byte, actions, resources []string) error {
	policy, err := c.find(ctx, policies(), role)
	if err == nil {
		says := map[string]any{"policy": allow{actions, resources, "allow"}}
		if policy == nil {
			says["name"] = role
		}
		policy, err = c.put(ctx, policies(), policy, says)
	}
	if err != nil {
		return err
	}
	group, err := c.find(ctx, roles(), role)
	if err == nil && group == nil {
		group, err = c.put(ctx, roles(), nil, map[string]string{"name": role})
	}
	if err == nil && !slices.Contains(group.Policies, policy.ID) {
		err = c.link(ctx, roles(), group.ID, policies(), policy.ID)
	}
	if err != nil {
		return err
	}
	account, err := c.find(ctx, users(), user)
	if err == nil && account == nil {
		account, err = c.put(ctx, users(), nil, map[string]string{"username": user, "password": string(password)})
	} else if err == nil {
		_, err = c.put(ctx, users(), account, map[string]string{"password": string(password)})
	}
	if err == nil && !slices.Contains(account.Roles, group.ID) {
		err = c.link(ctx, users(), account.ID, roles(), group.ID)
	}
	return err
}

// link gives a role a policy, or a user a role.
func (c *Client) link(ctx context.Context, to kind, id int, of kind, other int) error {
	section := strings.TrimPrefix(of.path, "/security")
	_, err := c.entries(ctx, request{method: http.MethodPost, path: to.path + "/" + strconv.Itoa(id) + section, query: of.ids + "=" + strconv.Itoa(other)})
	return err
}

// Withdraw removes what Grant has made: the user, the role and the policy. The client's user has to be an
// administrator.
func (c *Client) Withdraw(ctx context.Context, user, role string) error {
	for _, remove := range []struct {
		in   kind
		name string
	}{{users(), user}, {roles(), role}, {policies(), role}} {
		found, err := c.find(ctx, remove.in, remove.name)
		if err == nil && found != nil {
			_, err = c.entries(ctx, request{method: http.MethodDelete, path: remove.in.path, query: remove.in.ids + "=" + strconv.Itoa(found.ID)})
		}
		if err != nil {
			return err
		}
	}
	return nil
}
