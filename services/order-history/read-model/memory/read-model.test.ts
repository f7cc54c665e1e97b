import { readModelConformance } from '../../conformance/read-model.conformance.ts';
import { DurableReadModel } from './generations.ts';
import { memoryReadModel } from './read-model.ts';

readModelConformance('memory', () => {
  const durable = new DurableReadModel();
  return Promise.resolve({
    model: memoryReadModel(durable),
    other: () => Promise.resolve(memoryReadModel(durable)),
    close: () => Promise.resolve(),
  });
});
