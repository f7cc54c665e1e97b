import { system } from 'tradewind';
import { shopWith } from 'tradewind/shop';

export default system('my-shop', {
  ...shopWith({ payments: './payments.ts', notifications: './notifications.ts' }),
});
