package order

import (
	"bytes"
	"crypto/ed25519"
	"crypto/sha256"
	"crypto/x509"
	"encoding/hex"
	"encoding/pem"
	"errors"
	"fmt"
	"slices"
)

// MaxKeys is how many public keys a host accepts: two, during a rotation.
const MaxKeys = 2

const (
	publicBlock  = "PUBLIC KEY"
	privateBlock = "PRIVATE KEY"
)

// ParsePublic reads the keys of a host, in PEM: one, or two of them. Text between them is left out.
func ParsePublic(text []byte) ([]ed25519.PublicKey, error) {
	var keys []ed25519.PublicKey
	blocks := 0
	for block, rest := pem.Decode(text); block != nil; block, rest = pem.Decode(rest) {
		blocks++
		if block.Type != publicBlock {
			return nil, fmt.Errorf("it holds a %.40q: it must hold public keys only", block.Type)
		}
		parsed, err := x509.ParsePKIXPublicKey(block.Bytes)
		key, ok := parsed.(ed25519.PublicKey)
		if err != nil || !ok {
			return nil, errors.New("it holds a key that is none of ed25519")
		}
		if !slices.ContainsFunc(keys, func(k ed25519.PublicKey) bool { return k.Equal(key) }) {
			keys = append(keys, key)
		}
	}
	switch {
	case blocks < bytes.Count(text, []byte("-----BEGIN ")): // pem.Decode passes over what it cannot read
		return nil, errors.New("it is damaged: copy order.pub from the manager again")
	case blocks == 0:
		return nil, errors.New("it holds no public key: copy order.pub from the manager")
	case len(keys) > MaxKeys:
		return nil, fmt.Errorf("it holds %d keys, at most %d can be", len(keys), MaxKeys)
	}
	return keys, nil
}

// PublicText writes a key as ParsePublic reads it.
func PublicText(key ed25519.PublicKey) ([]byte, error) {
	der, err := x509.MarshalPKIXPublicKey(key)
	return pem.EncodeToMemory(&pem.Block{Type: publicBlock, Bytes: der}), err
}

// Fingerprint names a key in a few characters, for people who compare two machines.
func Fingerprint(key ed25519.PublicKey) string {
	sum := sha256.Sum256(key)
	return hex.EncodeToString(sum[:8])
}

// ParsePrivate reads the key that signs orders, in PEM.
func ParsePrivate(text []byte) (ed25519.PrivateKey, error) {
	block, _ := pem.Decode(text)
	if block == nil || block.Type != privateBlock {
		return nil, errors.New("it holds no private key in PEM")
	}
	parsed, err := x509.ParsePKCS8PrivateKey(block.Bytes)
	key, ok := parsed.(ed25519.PrivateKey)
	if err != nil || !ok {
		return nil, errors.New("it holds a key that is none of ed25519")
	}
	return key, nil
}

// PrivateText writes a key as ParsePrivate reads it.
func PrivateText(key ed25519.PrivateKey) ([]byte, error) {
	der, err := x509.MarshalPKCS8PrivateKey(key)
	return pem.EncodeToMemory(&pem.Block{Type: privateBlock, Bytes: der}), err
}
