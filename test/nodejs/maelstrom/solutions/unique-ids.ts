import { isBuggy, self, serve } from './node.ts'

let count = 0
serve({ generate: () => ({ type: 'generate_ok', id: isBuggy ? Date.now() : `${self}-${++count}` }) })
