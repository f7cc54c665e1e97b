import { errorCatalogue } from '@tradewind/messages/errors.ts';

export const sourceErrors = errorCatalogue('sources', {
  'record-invalid': { title: "A record of a source is not JSON, or does not fit the source's schema", canRetry: false },
  'source-gap': { title: 'The topic of a source has lost records that the source may not have read', canRetry: true },
  'source-unavailable': { title: 'The topic or the decoder of a source cannot be reached', canRetry: true },
});
