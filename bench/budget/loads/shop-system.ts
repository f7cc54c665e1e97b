import { system } from 'tradewind';
import { shopWith } from 'tradewind/shop';

export default system('shop', shopWith({}));
