import path from 'node:path';
import { system } from '@tradewind/core/systems/system.ts';
import { shopFile } from '@tradewind/shop/file.ts';
import shop from '@tradewind/shop/system.ts';

const inShop = (file: string) => path.resolve(path.dirname(shopFile), file);

/** The shop, with faults in payments. */
export default system(shop.name, {
  ...shop,
  console: inShop(shop.console ?? ''),
  services: shop.services.map((each) => {
    if (typeof each !== 'string') return each;
    return each.includes('/payments/') ? './payments.ts' : inShop(each);
  }),
});
