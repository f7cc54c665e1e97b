import { system } from '@tradewind/core/systems/system.ts';
import { shopInvariants } from './ledger/invariants.ts';
import { shopObjectives } from './objectives.ts';

export default system('tradewind-shop', {
  title: 'Tradewind',
  version: '0.10.0',
  description: 'Orders, customers, products and notifications.',
  counts: '/history/counts',
  console: './console/pages.tsx',
  replicated: ['orders', 'order-history'],
  services: [
    '../customers/service.ts',
    '../inventory/service.ts',
    '../payments/service.ts',
    '../notifications/service.ts',
    '../order-history/service.ts',
    '../orders/service.ts',
  ],
  invariants: shopInvariants,
  workload: './simulation/driver.ts',
  objectives: shopObjectives,
});
