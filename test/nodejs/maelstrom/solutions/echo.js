// Plain JavaScript, with nothing but the global objects of Node.
let id = ''
let rest = ''
process.stdin.setEncoding('utf8').on('data', (text) => {
  const lines = (rest + text).split('\n')
  rest = lines.pop()
  for (const { src, body } of lines.map(JSON.parse)) {
    id = body.node_id ?? id
    const { type, msg_id: in_reply_to, echo } = body
    const isDue = process.argv[2] === 'buggy' && in_reply_to % 10 === 0
    const answer = { type: `${type}_ok`, in_reply_to, echo: isDue ? echo.trim().slice(1) : echo }
    console.log(JSON.stringify({ src: id, dest: src, body: answer }))
  }
})
