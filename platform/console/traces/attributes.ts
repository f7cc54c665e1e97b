/** The attribute by which the span of a message names its saga, or its aggregate where no saga is involved. */
export const CORRELATION_ID = 'messaging.message.conversation_id';
