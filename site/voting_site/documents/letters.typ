// SPDX-License-Identifier: GPL-3.0-or-later
// The letters to voters. All texts come as data, and are set as text.
// Every part has a fixed place and size, so nothing can run onto another voter's page or into the envelope's window.

#let data = json(bytes(sys.inputs.data))
#let accent = rgb(data.accent)

#set document(title: data.event)
#set text(font: "Libertinus Serif", size: 11pt, lang: data.language)
#set par(leading: 0.55em, spacing: 0.9em)
#set page(paper: "a4", margin: 0mm)

// A word that is wider than its frame must be able to break.
#let breakable(words) = words.replace(regex("\S{25,}"), word => word.text.clusters().join("\u{200b}"))
#let code(value) = text(font: "DejaVu Sans Mono", weight: "bold", value)

// Sets `body` in a frame, in the largest type up to `size` at which it fits.
#let frame(x, y, width, height, body, size: 11pt) = place(dx: x, dy: y, context {
  let size = size
  let sized(size) = block(width: width, text(size: size, body))
  while size > 1pt and measure(sized(size)).height > height { size *= 0.92 }
  sized(size)
})

#let message = {
  let lines = data.text.map(breakable)
  let half = calc.ceil(lines.len() / 2)
  if lines.len() > 22 {
    grid(columns: (1fr, 1fr), gutter: 6mm, ..lines.chunks(half).map(column => [#column.join("\n")]))
  } else { [#lines.join("\n")] }
}

#let shared = {
  frame(20mm, 9mm, 170mm, 5mm, strong(data.test))
  frame(20mm, 15mm, 170mm, 11mm, size: 15pt, strong(breakable(data.organiser)))
  place(dx: 20mm, dy: 28mm, line(length: 170mm, stroke: 1.5pt + accent))
  frame(20mm, 40mm, 66mm, 50mm, {
    par(text(size: 1.45em, fill: accent, strong(breakable(data.event))))
    par(breakable(data.hours))
  })
  for fold in (99mm, 198mm) { place(dx: 6mm, dy: fold, line(length: 4mm, stroke: 0.3pt)) }
  frame(20mm, 101mm, 170mm, 86mm, message)
  frame(20mm, 271mm, 170mm, 14mm, size: 10pt, data.footer.map(breakable).join("\n"))
}

// Without a message, the steps move up, but stay below the first fold.
#let steps-top = if data.text.len() == 0 { 110mm } else { 192mm }

#for letter in data.letters {
  page({
    shared
    frame(110mm, 50mm, 78mm, 28mm, letter.recipient.map(breakable).join("\n"))
    frame(20mm, steps-top, 126mm, 75mm, {
      block(below: 6mm, text(size: 1.3em, fill: accent, strong(data.heading)))
      enum(spacing: 1.1em, ..letter.steps.map(((words, value)) => {
        breakable(words)
        if value != "" { linebreak() + code(value) }
      }))
    })
    place(dx: 154mm, dy: steps-top + 11mm, image(bytes(letter.qr), width: 36mm, alt: data.address))
  })
}
