export { CodedError, errorCatalogue } from '@tradewind/messages/errors.ts';
