import type { Published } from '../../broker/messages.ts'

/** Actions waiting for publisher confirms. It is plain data, so it can be kept in a machine's state. */
export interface Confirms<Due> {
  next: number
  /** Each group's action and its number of unconfirmed messages. */
  readonly groups: Map<number, { left: number; readonly due: Due }>
  /** The groups that wait for each message id. There are several if a batch was processed twice. */
  readonly groupsOf: Map<string, readonly number[]>
}

export function newConfirms<Due>(): Confirms<Due> {
  return { next: 0, groups: new Map(), groupsOf: new Map() }
}

/** Registers an action for when all these messages are confirmed. The list must not be empty. */
export function whenConfirmed<Due>(confirms: Confirms<Due>, messages: readonly Published[], due: Due): void {
  const group = confirms.next++
  confirms.groups.set(group, { left: messages.length, due })
  for (const { messageId } of messages)
    confirms.groupsOf.set(messageId, [...(confirms.groupsOf.get(messageId) ?? []), group])
}

/** Records confirms and returns the actions that are now due. */
export function confirmed<Due>(confirms: Confirms<Due>, messageIds: readonly string[]): readonly Due[] {
  const due: Due[] = []
  for (const id of messageIds) {
    for (const number of confirms.groupsOf.get(id) ?? []) {
      const group = confirms.groups.get(number)!
      if (--group.left > 0) continue
      confirms.groups.delete(number)
      due.push(group.due)
    }
    confirms.groupsOf.delete(id)
  }
  return due
}
