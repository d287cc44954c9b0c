/** The names of `petrel` that define a system. A node whose code imports no others does not load the simulator. */
export { defineSystem } from '../nodes/system/define-system.ts'
export { json } from '../nodes/system/http/messages.ts'
export { respondNow, route } from '../nodes/system/http/route.ts'
export { protocol } from '../sim/machine/protocol.ts'
