import { eventually, type EventuallyProperty } from '../../../checks/property.ts'
import { isFileKey, isOfSystem, latestOf } from '../files/version.ts'
import { searchState } from './search-state.ts'
import { recordsOn } from './stored-versions.ts'

/** Each node's index ends up matching its stored files, so converged replicas give the same search results. */
export const indexFollows: EventuallyProperty = eventually('every replica finds what it holds', (view) => {
  for (const node of view.nodes) {
    const state = searchState(node)
    if (state === undefined) continue
    let files = 0
    for (const [position, { key, siblings }] of state.storage.items) {
      const records = isFileKey(key) ? recordsOn(node, siblings) : []
      // The index keeps what it had until a damaged record is repaired.
      if (records.includes(undefined)) {
        if (state.files.has(position)) files++
        continue
      }
      const version = latestOf(records)
      if (version === undefined || version.content === null || isOfSystem(version)) continue
      files++
      if (state.files.get(position)?.upload !== version.upload) return `${node.id} holds ${key} and does not find it`
    }
    if (files < state.files.size) return `${node.id} finds files that it does not hold`
  }
  return undefined
})
