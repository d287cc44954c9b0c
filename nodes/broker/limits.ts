/** Protocol limits. The client throws if they are exceeded, and the broker drops such messages. */

/** The maximum message body, which must fit in a 16 MiB stream frame. */
export const MAX_BODY_BYTES = 8 * 1024 * 1024
/** The maximum UTF-8 length of names, message ids and routing keys. AMQP stores the length in one byte. */
export const MAX_NAME_BYTES = 255
/** The maximum number of messages, tags or names in one batch. */
export const MAX_BATCH = 65_536
/** The maximum total body size of a batch. A larger message is sent alone. */
export const BATCH_BYTES = 1024 * 1024
/** The default delivery limit of a quorum queue. */
export const DELIVERY_LIMIT = 20
/** The largest prefetch limit. AMQP stores it in two bytes. */
export const MAX_PREFETCH = 65_535
