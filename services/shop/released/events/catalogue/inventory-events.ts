import { definitionsOf } from '@tradewind/contracts/catalogue.ts';
import { inventory } from '@tradewind/contracts/inventory.ts';

export const inventoryEventDefinitions = definitionsOf(inventory.events);
