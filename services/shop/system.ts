import { system } from '@tradewind/declaration/system.ts';

export default system('shop', {
  description: 'Orders, customers, products and notifications.',
  services: [
    '../customers/service.ts',
    '../inventory/service.ts',
    '../payments/service.ts',
    '../notifications/service.ts',
    '../order-history/service.ts',
    '../orders/service.ts',
  ],
});
