import { fifoQueue } from './collections/queue.ts'
import { uniqueWriteRegister } from './registers/register.ts'
import { onceInsertedSet } from './sets/set.ts'
import type { Specialist } from '../specialist.ts'
import { lifoStack } from './collections/stack.ts'
import { textOfPieces } from './texts/text.ts'

/** The type-specific checkers, most commonly applicable first. */
export const specialists: readonly Specialist[] = [
  uniqueWriteRegister,
  textOfPieces,
  fifoQueue,
  onceInsertedSet,
  lifoStack,
]
