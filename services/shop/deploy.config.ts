import type { DeployOptions } from '@tradewind/deploy/options.ts';
import { withShopProfiles } from './deploy/skaffold.ts';

// The shop's files keep the paths and names that its releases have.
export default {
  root: '../..',
  release: 'tradewind',
  chart: 'charts/platform',
  manifest: 'services/shop/manifest.json',
  values: false,
  sources: ['package.json', 'package-lock.json', 'packages', 'services', 'platform', 'operator'],
  toolSources: ['platform', 'operator', 'services/shop'],
  imagePerService: {
    template: 'services/shop/deploy/Dockerfile.template',
    dockerfile: 'services/{{name}}/Dockerfile',
    repository: 'tradewind/{{name}}',
    tools: { dockerfile: 'platform/Dockerfile', repository: 'tradewind/platform' },
  },
  descriptions: {
    gateway: 'The API gateway, the only entry for clients',
    orders: 'Takes orders, and runs the saga of each',
    customers: 'Customers and their credit',
    inventory: 'Products and their stock',
    payments: 'Charges an order once, and refunds it once',
    notifications: 'Tells customers what became of their orders',
    'order-history': 'The read model of orders, which serves the status and history of each',
  },
  // The service orders gets more CPU, since it takes part in every step of an order.
  defaults: { orders: { resources: { requests: { cpu: '150m' } } } },
  development: {
    enabled: true,
    values: 'k8s/values/development.yaml',
    moreValues: ['k8s/values/tour.yaml'],
    sync: [
      'platform/{cli/tradewind,node/choose,node/sized,run/compose/**/*.conf,kubernetes/restart/compile,deploy/cluster/keep-forwarding}',
      'operator/tradewind-operator',
    ],
  },
  skaffold: withShopProfiles,
} satisfies DeployOptions;
