// Correct routes of an account with the documented grant, beside composite keys and a trigger that root has made.
import mysql from 'mysql2/promise'
import { serve } from './kit.mjs'

const url = new URL(process.env.STORE_URL)
const root = await mysql.createConnection({ uri: url.href, multipleStatements: true })
for (let index = 0; index < 40; index++)
  await root.query(`CREATE TABLE links${index} (a int, b int, c int, PRIMARY KEY (a, b, c))`)
await root.query(`CREATE TABLE entries (amount int);
  CREATE TRIGGER positive BEFORE INSERT ON entries FOR EACH ROW SET NEW.amount = abs(NEW.amount);
  CREATE USER app; GRANT ALL ON ${url.pathname.slice(1)}.* TO app; GRANT ALL ON \`petrel_copy_%\`.* TO app`)
await root.end()

url.username = 'app'
const pool = mysql.createPool(url.href)
const insertLink = (table) => ({ handle: () => pool.query(`INSERT IGNORE INTO ${table} VALUES (1, 2, 3)`) })
const trigger = { handle: () => pool.query('INSERT INTO entries VALUES (1)') }
await serve({ first: insertLink('links0'), second: insertLink('links1'), trigger }, () => pool.end())
