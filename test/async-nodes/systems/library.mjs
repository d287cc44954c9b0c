// Has the module-level habits of real libraries.
export const { setTimeout: later } = globalThis
export const { random } = Math
export const { now } = Date
export const SavedDate = Date
export const store = []
export const listeners = []
let lastId = 0

export const nextId = () => ++lastId
export const isPlain = (value) => value.constructor === Object
export const countOnGlobal = () => (globalThis.petrelTestCount = (globalThis.petrelTestCount ?? 0) + 1)

export function spin() {
  const untilMs = Date.now() + 5
  while (Date.now() < untilMs);
}

export default (node) => node.note(`id ${nextId()}`)
