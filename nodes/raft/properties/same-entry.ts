import { samePlain } from '../../../checks/plain.ts'
import type { Entry } from '../messages/messages.ts'

/** Compares entries by identity first, then by content, since entries from disk or the network are copies. */
export function sameEntry(one: Entry, other: Entry): boolean {
  return (
    one === other ||
    (one.term === other.term &&
      one.session === other.session &&
      one.serial === other.serial &&
      one.stampMs === other.stampMs &&
      samePlain(one.command, other.command) &&
      samePlain(one.servers, other.servers))
  )
}
