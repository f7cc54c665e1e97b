import { errorCatalogue } from '@tradewind/messages/errors.ts';

export const startupErrors = errorCatalogue('service-runner', {
  'server-refused': { title: 'A server refused the credentials, or its certificate is not trusted', canRetry: false },
  'server-unreachable': { title: 'A server did not answer within the time limit of the start', canRetry: true },
  'data-orphaned': { title: 'The declaration would miss or misread stored data', canRetry: false },
  'database-newer': { title: 'A later release of Tradewind has changed the database', canRetry: false },
  'database-left': { title: 'The system has moved from this database to services', canRetry: false },
  'database-taken': { title: 'The event store, or a view, belongs to another service', canRetry: false },
});
