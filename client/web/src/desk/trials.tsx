/** What desks say about trials. If real reports arrive as trials, the election's date is wrong. */
import { Button } from "../shared/elements.tsx";
import { language } from "../shared/words/index.ts";
import type { Warning } from "./act-effect.ts";
import { sentenceOf } from "./act-warnings/sentence.ts";

/** A hold of everything opens the night with this reason, and with no other. */
export const OPENING_REASON = "the night is open";

const en = {
  recorded: "Recorded as a trial: it does not count, because the night is not open. If it is real, tell a publisher.",
  open: "The date is wrong: open the night…",
  title: "Open the night, and withhold all results",
};

const es: typeof en = {
  recorded: "Registrado como prueba: no cuenta, porque la noche no ha empezado. Si es real, avise a un publicador.",
  open: "La fecha está mal: abrir la noche…",
  title: "Abrir la noche y retener todos los resultados",
};

export const aboutTrials = language === "es" ? es : en;

/** Tells publishers that trials arrive, and offers to open the night. */
export const Trials = ({ warning, open }: { warning: Warning; open: () => void }) => (
  <div class="signature-request again">
    <p>{sentenceOf(warning)}</p>
    <Button class="second" text={aboutTrials.open} onClick={open} />
  </div>
);
