import { errorCatalogue } from '@tradewind/messages/errors.ts';

export const ledgerErrors = errorCatalogue('ledger', {
  'source-unavailable': { title: 'A store that the ledger reads does not answer', canRetry: true },
  'ledger-state-in-use': { title: 'Another check is using the state file', canRetry: true },
  'ledger-state-unusable': { title: 'The state file cannot be read or written', canRetry: false },
  'acknowledgement-refused': { title: 'The acknowledgement cannot be made or withdrawn', canRetry: false },
  'acknowledgements-unreadable': { title: 'The list of acknowledged breaches cannot be read', canRetry: false },
});
