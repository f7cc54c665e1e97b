import { extension } from 'tradewind/cli';
import shop from 'tradewind/shop/commands';

export default extension(shop);
