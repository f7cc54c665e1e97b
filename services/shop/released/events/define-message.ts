export { defineMessage, type MessageDefinition } from '@tradewind/messages/define-message.ts';
