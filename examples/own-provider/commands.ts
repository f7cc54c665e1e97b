export { default } from 'tradewind/shop/commands';
