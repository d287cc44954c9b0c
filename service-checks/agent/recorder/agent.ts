/** `petrel record` loads this into every Node.js process and thread of its command. bundle.mjs makes it CommonJS. */
import { syncBuiltinESMExports } from 'node:module'
import { captureRequests } from '../capture.ts'
import { watchEmbeddedDatabases } from '../embedded.ts'
import { watchConnections } from './connections.ts'
import { watchDerivedKeys } from './derived-keys.ts'
import type { Settings } from './protocol.ts'
import { Recorder } from './recorder.ts'

export function start(settings: Settings): void {
  const recorder = new Recorder(settings)
  // A recording pauses no clock, and needs none of the edits that protect the tests from trials.
  captureRequests(recorder, settings.preloadOption, { pausedMs: () => 0, wrappers: watchDerivedKeys(recorder) })
  watchConnections(recorder)
  watchEmbeddedDatabases()
  syncBuiltinESMExports()
}
