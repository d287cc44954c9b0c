import { defineRaftKv, VALUE_PATH } from '../../nodes/raft-kv/definition.ts'
import { dictionaryPage } from './page/document.ts'

/** The dictionary replicated by Raft, with its page. */
export const raftKv = defineRaftKv({ '/': dictionaryPage('raft-kv', VALUE_PATH) })
