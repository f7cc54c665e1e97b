import { errorCatalogue } from '@tradewind/messages/errors.ts';

export const sourceErrors = errorCatalogue('sources', {
  'record-invalid': { title: "A record of a source is not JSON, or does not fit the source's schema", canRetry: false },
  'source-unavailable': { title: 'The topic or the decoder of a source cannot be reached', canRetry: true },
});
