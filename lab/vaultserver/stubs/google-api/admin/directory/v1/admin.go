// Package admin takes the place of Google's directory API, which the OIDC plugin links in for its provider gsuite.
package admin

import (
	"context"
	"errors"
)

var errStub = errors.New("the lab's Vault has no Google client")

// The names that the plugin compiles against. No Service can be made, so nothing calls a method.
const (
	AdminDirectoryGroupReadonlyScope = ""
	AdminDirectoryUserReadonlyScope  = ""
)

type (
	Service struct{ Groups, Users *Call }
	Call    struct{}
	Group   struct{ Email string }
	Groups  struct{ Groups []*Group }
	User    struct{ CustomSchemas map[string][]byte }
)

func NewService(context.Context, ...any) (*Service, error) { return nil, errStub }

func (c *Call) List() *Call                                    { return c }
func (c *Call) Get(string) *Call                               { return c }
func (c *Call) UserKey(string) *Call                           { return c }
func (c *Call) Domain(string) *Call                            { return c }
func (c *Call) Fields(...string) *Call                         { return c }
func (c *Call) Context(context.Context) *Call                  { return c }
func (c *Call) Projection(string) *Call                        { return c }
func (c *Call) CustomFieldMask(string) *Call                   { return c }
func (*Call) Pages(context.Context, func(*Groups) error) error { return errStub }
func (*Call) Do() (*User, error)                               { return nil, errStub }
