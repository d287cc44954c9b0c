/** The names of systems in help texts and messages. */
import { SYSTEM_NAMES } from '../../systems/index.ts'
import { pipelines } from '../../systems/pipelines.ts'

/** The scenario that runs without a configuration. */
export const DEFAULT_SCENARIO = 'raft-kv'

const RAFT_STORE = 'raft-kv'
const RING_STORE = 'dht-kv'
const SEARCH = 'distrisearch'

/** The systems to which an option or a remark applies. */
export const SYSTEMS_WITH = {
  ring: `${RING_STORE}, ${SEARCH}`,
  standaloneNodes: `${RING_STORE} and ${SEARCH}`,
  optionalRingTls: RING_STORE,
  backupFiles: `${RAFT_STORE}, ${RING_STORE}`,
  clientSessions: RAFT_STORE,
  checkpoints: SEARCH,
  folders: SEARCH,
  roles: SEARCH,
  https: SEARCH,
} as const

export const PIPELINES = pipelines.map(({ name }) => name).join(', ')
export const RANKING = pipelines.flatMap(({ name, top }) => (top === undefined ? [] : [name])).join(', ')
export const SYSTEM_OR_SCENARIO = `${SYSTEM_NAMES.join(', ')} or one of your systems or scenarios`

export const CLIENT_REQUESTS = `
Requests:
  raft-kv       get KEY, set KEY VALUE, add KEY VALUE, cas KEY OLD NEW,
                delete KEY, leader, status, add|remove|replace|transfer SERVER,
                backup FILE, verify FILE, recover SERVER FILE
  dht-kv        get KEY, set KEY VALUE, delete KEY, status, add [NODE],
                remove NODE, replace NODE, backup FILE, verify FILE
  distrisearch  search WORDS, get NODE/PATH [FILE],
                put FILE [PATH] [overwrite=true],
                delete NODE/PATH, login [USER], add-user USER [ROLE],
                password USER, remove-user USER, publish|unpublish NODE/PATH,
                checkpoint FOLDER, restore FOLDER, authority, nodes, status,
                add [NODE], remove NODE, replace NODE
  pipelines     status, or no request with --data and --results
  your system   if it is replicated, its commands and those of raft-kv from
                leader on; otherwise the input of one operation, as JSON`
