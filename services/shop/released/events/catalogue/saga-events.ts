import { eventDefinitions } from '@tradewind/contracts/catalogue.ts';

export { compensationStep, everyStep, sagaStep } from '@tradewind/contracts/saga-events.ts';

const { SagaStarted, SagaStepDone, SagaStepResent, SagaCompensating, SagaParked, SagaResumed, SagaEnded } =
  eventDefinitions;
export const sagaEventDefinitions = {
  SagaStarted,
  SagaStepDone,
  SagaStepResent,
  SagaCompensating,
  SagaParked,
  SagaResumed,
  SagaEnded,
};
