export {
  eventDefinitions,
  type CustomerEvent,
  type DomainEvent,
  type EventName,
  type EventOf,
  type InventoryEvent,
  type OrderEvent,
  type PaymentEvent,
  type SagaEvent,
} from '@tradewind/contracts/catalogue.ts';
