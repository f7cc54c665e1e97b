export {
  CodedError,
  errorCatalogue,
  messageErrors,
  type ErrorCatalogue,
  type ErrorKind,
} from '@tradewind/messages/errors.ts';
