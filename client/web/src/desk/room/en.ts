/** The texts of the room and of the list of all sheets, in English. */
const people = (number: number): string => `${number} more ${number === 1 ? "person" : "people"}`;

export const room = {
  title: "The room",
  reported: (reported: string, expected: string) => `${reported} of ${expected} reported`,
  allReported: "Every precinct has reported.",
  paceUnknown: "Too few reports came in the last half hour to say when the last one will be here.",
  lastAt: (time: string) => `The last one is expected at ${time} at this pace.`,
  lastWithMore: (time: string, more: number, earlier: string) => `The last one is expected at ${time} at this pace; with ${people(more)} on calls, ${earlier}.`,
  waits: "Waiting",
  nothingWaits: "No open items.",
  what: "What", since: "Since", now: "Now", people: "People",
  unknownPlace: "Not known yet",
  kinds: {
    call: (from: string) => (from === "" ? "call" : `call, ${from}`),
    listen: (desk: string) => (desk === "" ? "second person for a call" : `second person for the call at ${desk}`),
    photo: (from: string) => (from === "" ? "photograph" : `photograph from ${from}`),
    review: (_: string) => "review",
  },
  awaits: { second_person: "second person", time: "to be called back later", pictures: "picture on its way" },
  handedOver: (by: string, why: string) => (why === "" ? `handed over by ${by}` : `${by}: “${why}”`),
  givenTo: (name: string) => `given to ${name}`,
  assign: "Assign", open: "Open", look: "Look", openSelf: "Open it myself",
  whoTakes: (place: string) => `Who takes ${place}?`,
  nobodyFits: "Nobody who can take it is here.",
  busy: { call: "On a call", listen: "Listens to a call", photo: "Photograph", review: "Review" },
  freeFor: (time: string) => `free for ${time}`,
  to: { calls: "To calls", photos: "To photographs" },
  sends: (name: string, queue: string) => `Send ${name} to ${queue}`,
  card: (number: number) => `card ${number}`,
  moveSeveral: "Move several people",
  moves: (names: string, queue: string, left: number, from: string) => `${names} to ${queue}; ${left} ${left === 1 ? "stays" : "stay"} on ${from}.`,
  staysLast: (from: string) => `The last person on ${from} stays there. Move one person in the list above.`,
  sentBy: (name: string, queue: string) => `${name} needs you on ${queue} next.`,
  givenNext: (what: string) => `A supervisor gives you this next: ${what}.`,
  takeIt: "Take it",
  machines: "Machines",
  record: (answer: number, nodes: number) => `${answer} of ${nodes} record reports`,
  recordNothing: (answer: number, nodes: number) => `Reports are not recorded now: ${answer} of ${nodes} answer. Chairs' pages keep trying.`,
  mailboxRead: (seconds: number) => `mailbox read ${seconds < 60 ? `${seconds} s` : `${Math.floor(seconds / 60)} min`} ago`,
  noMailbox: "No mailbox is read.",
};

export const sheets = {
  title: "All sheets",
  shown: (shown: string, all: string) => (shown === all ? all : `${shown} of ${all}`),
  state: "State", county: "County", age: "Since", channel: "Channel", any: "any", all: "Show all",
  older: (time: string) => `more than ${time}`,
  channels: { web: "chair's page", phone: "telephone", photo: "photograph", paper: "paper" },
  none: "No sheet matches.",
  close: "Close", review: "Review it", correct: "Open it to correct a figure", nothingOpen: "Nothing is open.",
  comments: "Comments", comment: "For everybody at headquarters", write: "Add comment", history: "History",
};

export type RoomWords = typeof room;
export type SheetsWords = typeof sheets;
