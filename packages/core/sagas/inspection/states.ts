export const openStates = ['running', 'completing', 'compensating', 'compensation-failed'] as const;
export const sagaStates = [...openStates, 'confirmed', 'cancelled'] as const;
