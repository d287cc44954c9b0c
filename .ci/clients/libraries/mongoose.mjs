import mongoose from 'mongoose'
import { exit, MONGODB_URL } from '../connection.mjs'

const db = await mongoose.createConnection(MONGODB_URL).asPromise().catch(exit)
const Counter = db.model('Counter', new mongoose.Schema({ _id: Number, n: Number }))

export const increment = () =>
  db.transaction(async (session) => {
    const counter = await Counter.findById(1).session(session)
    counter.n++
    return (await counter.save()).n
  })
