import type { ProblemKinds } from '@tradewind/chassis/http/problem.ts';
import { errorCatalogue } from '@tradewind/messages/errors.ts';

export const privacyErrors = errorCatalogue('privacy', {
  'keys-unavailable': { title: 'The store of personal keys does not answer', canRetry: true },
  'personal-key-unavailable': { title: "A person's key is missing, though the person was not erased", canRetry: true },
  'sealed-value-invalid': { title: 'A sealed value was changed, or moved to another field or person', canRetry: false },
});

export const privacyProblems: ProblemKinds = {
  'personal-key-unavailable': {
    status: 503,
    title: "A person's key is missing",
    help: 'The log of the service and `tradewind ledger check` name the person. Restore the backup of the keys.',
  },
  'person-erased': {
    status: 409,
    title: 'This person was erased',
    help: 'An erased id takes no personal data again. Give a person who comes back a new id.',
  },
  'erasure-harmful': {
    status: 409,
    title: 'The erasure would spoil an open saga, or erase a namesake',
    help: 'Nothing was erased. Repeat the request once the sagas have ended, or name the harm in `accept`.',
  },
  'sealing-off': {
    status: 409,
    title: 'Nothing of this person is sealed',
    help: 'Sealing is switched off, so there is no key to destroy. See docs/build/personal-data.md.',
  },
};
