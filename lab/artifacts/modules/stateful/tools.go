//go:build tools

package tools

import (
	_ "github.com/cloudnative-pg/cloudnative-pg/cmd/manager"
	_ "github.com/rancher/local-path-provisioner"
	_ "go.universe.tf/metallb/controller"
	_ "go.universe.tf/metallb/speaker"
)
