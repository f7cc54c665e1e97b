import { eventDefinitions } from '@tradewind/contracts/catalogue.ts';

export { cancelReason } from '@tradewind/contracts/saga-events.ts';

const { OrderPlaced, OrderConfirmed, OrderCancelled } = eventDefinitions;
export const orderEventDefinitions = { OrderPlaced, OrderConfirmed, OrderCancelled };
