export { minorUnitDigits } from '@tradewind/messages/minor-units.ts';
