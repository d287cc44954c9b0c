/** The same for `petrel/systems`, whose other names load the bundled systems and their lessons. */
export { replicated } from '../nodes/replicated/replicated.ts'
export { durationSchema } from '../nodes/system/duration.ts'
