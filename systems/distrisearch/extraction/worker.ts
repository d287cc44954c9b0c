import { parentPort } from 'node:worker_threads'
import { extractText } from './extract-text.ts'

parentPort!.on('message', async (path: string) => parentPort!.postMessage(await extractText(path)))
