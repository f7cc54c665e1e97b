export { customerId, MAX_STOCK_RECEIPT, orderId, productId, quantity, streamName } from '@tradewind/contracts/ids.ts';
export { id } from '@tradewind/messages/id.ts';
