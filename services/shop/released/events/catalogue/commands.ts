export { commandDefinitions, type CommandName, type CommandOf } from '@tradewind/contracts/catalogue.ts';
