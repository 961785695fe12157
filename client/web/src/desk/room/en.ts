/** The texts of the room and of the list of all sheets, in English. */
const people = (number: number): string => `${number} more ${number === 1 ? "person" : "people"}`;

const duration = (seconds: number): string => (seconds <= 60 ? "1 minute" : `${Math.ceil(seconds / 60)} minutes`);

/** The first lines of the room: a state, why it matters, and the button. */
const next = {
  unknown: "The state of the room is not known",
  unknownWhy: "The figures below are from the last answer. If this lasts, call the administrator.",
  notRecording: "Reports are not being recorded",
  notRecordingWhy: "Call the administrator now. Chairs' pages keep their reports and keep trying.",
  late: {
    calls: (seconds: number) => `A caller has waited for ${duration(seconds)}`,
    photos: (seconds: number) => `A photograph has waited for ${duration(seconds)}`,
    review: (seconds: number) => `Nobody has worked on a review for ${duration(seconds)}`,
  },
  unattended: {
    calls: "Nobody works on the waiting calls",
    photos: "Nobody works on the waiting photographs",
    review: "Nobody works on the waiting reviews",
  },
  spare: (names: readonly string[]) => `Free in the other queue: ${names.join(", ")}.`,
  move: (number: number, queue: string) => `Move ${number} ${number === 1 ? "person" : "people"} to ${queue}`,
  askFree: (button: string) => `Somebody in that queue is free. Ask them to choose “${button}”.`,
  findPeople: {
    calls: "No operator can be spared. Find more people, or take a call yourself.",
    photos: "No operator can be spared. Find more people, or type one yourself.",
    review: "No reviewer is free. Ask a reviewer to sign in.",
  },
  goTo: { calls: "Go to the calls", photos: "Go to the photographs", review: "See the reviews" },
  handedOver: (items: number) => (items === 1 ? "A task waits for you" : `${items} tasks wait for you`),
  beginWith: (place: string) => `Precinct that has waited longest: ${place}.`,
  openIt: "Deal with it",
  doors: (number: number) =>
    number === 1 ? "A person without a card asks to come in" : `${number} people without a card ask to come in`,
  doorsWhy: "Let in only people whom you or a colleague know. Supervisors come from the registrars' list.",
  typeCode: "Type the code",
  locked: (cards: number) => (cards === 1 ? "Wrong PINs have locked a card" : `Wrong PINs have locked ${cards} cards`),
  lockedWhy: "Check that the card's owner typed them before you unlock it.",
  toCard: "Go to the card",
  lateChairs: (chairs: number) => (chairs === 1 ? "1 chair is late" : `${chairs} chairs are late`),
  lateChairsWhy: "No report has come 45 minutes after the caucus should have ended, and no call is in the queue.",
  good: "No queue is behind",
  missing: (precincts: number) =>
    precincts === 1 ? "1 precinct has not reported." : `${precincts} precincts have not reported.`,
  noneMissing: "No report is missing, and no item waits for you.",
};

export const room = {
  title: "The room",
  reported: (reported: string, expected: string) => `${reported} of ${expected} precincts have reported`,
  allReported: "Every precinct has reported.",
  paceUnknown: "Too few reports came recently to say when the last one will be here.",
  noneReported: "A forecast appears after the first reports.",
  quiet: (seconds: number) => `No further precinct has reported for ${Math.floor(seconds / 60)} minutes`,
  next,
  verdicts: { good: "✓ Good", late: "! Too slow", unattended: "! Unattended" },
  waiting: (items: string) => `${items} waiting`,
  oldest: (seconds: number) => `The oldest for ${duration(seconds)}.`,
  staff: (isReview: boolean, all: number, free: number) => {
    const role = isReview ? "reviewer" : "operator";
    return all === 0
      ? isReview
        ? "No reviewer"
        : "No operator is assigned"
      : `${all} ${role}${all === 1 ? "" : "s"} · ${free === 0 ? "none" : free} free`;
  },
  behind: "Counties that are furthest behind",
  haveReported: "Reported",
  overdue: "Late",
  callChairs: "Call the chairs",
  forYou: "Waiting for you",
  nothingForYou: "Nothing. Items that volunteers hand over, people without a card and locked cards appear here.",
  lastAt: (time: string) => `The last one is expected at ${time} at this pace.`,
  lastWithMore: (time: string, more: number, earlier: string) =>
    `The last one is expected at ${time} at this pace; with ${people(more)} on calls, ${earlier}.`,
  waits: "In the queues",
  nothingWaits: "Nothing waits in the queues.",
  what: "What",
  since: "Since",
  now: "Now",
  people: "People",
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
  assign: "Assign",
  open: "Open",
  look: "Look",
  openSelf: "Open it myself",
  whoTakes: (place: string) => `Who takes ${place}?`,
  nobodyFits: "Nobody who can take it is here.",
  busy: { call: "On a call", listen: "Listens to a call", photo: "Photograph", review: "Review" },
  signedIn: "signed in",
  freeFor: (time: string) => `free for ${time}`,
  to: { calls: "To calls", photos: "To photographs" },
  sends: (name: string, queue: string) => `Send ${name} to ${queue}`,
  card: (number: number) => `card ${number}`,
  moveSeveral: "Move several people",
  moves: (names: string, queue: string, left: number, from: string) =>
    `${names} to ${queue}; ${left} ${left === 1 ? "stays" : "stay"} assigned to ${from}.`,
  staysLast: (from: string) => `The last person assigned to ${from} stays there. Move one person in the list above.`,
  sentBy: (name: string, queue: string) => `${name} needs you on ${queue} next.`,
  givenNext: (what: string) => `A supervisor gives you this next: ${what}.`,
  takeIt: "Take it",
  record: (nodes: number) => `${nodes} of ${nodes} machines record reports.`,
  down: (down: number, nodes: number) => `${down} of ${nodes} machines ${down === 1 ? "is" : "are"} not responding.`,
  stillRecorded: "Reports are still recorded. Tell the administrator.",
  mailboxRead: (seconds: number) =>
    `Mailbox read ${seconds < 60 ? `${seconds} s` : `${Math.floor(seconds / 60)} min`} ago.`,
  noMailbox: "No mailbox is read.",
};

export const sheets = {
  title: "All sheets",
  shown: (shown: string, all: string) => (shown === all ? all : `${shown} of ${all}`),
  state: "State",
  county: "County",
  age: "Since",
  channel: "Channel",
  any: "any",
  anyState: "Any state",
  moreFilters: "More filters",
  all: "Show all",
  older: (time: string) => `more than ${time}`,
  channels: { web: "chair's page", phone: "telephone", photo: "photograph", paper: "paper" },
  none: "No sheet matches.",
  close: "Close",
  review: "Review it",
  correct: "Open it to correct a figure",
  nothingOpen: "Nothing is open.",
  comments: "Comments",
  comment: "For everybody at headquarters",
  write: "Add comment",
  history: "History",
};

export type RoomWords = typeof room;
export type SheetsWords = typeof sheets;
