import { notificationModelConformance } from '../../conformance/notification-model.conformance.ts';
import { DurableNotifications, memoryNotifications } from './model.ts';

notificationModelConformance('memory', () => {
  const durable = new DurableNotifications();
  return Promise.resolve({
    model: memoryNotifications(durable),
    other: () => Promise.resolve(memoryNotifications(durable)),
    close: () => Promise.resolve(),
  });
});
