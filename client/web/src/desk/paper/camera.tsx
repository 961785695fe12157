/** Looks for a sheet's code with this device's camera. No picture leaves the page. */
import { useEffect, useRef } from "preact/hooks";
import type { SheetCode } from "../../shared/sheet/code.ts";
import { codeOnImage } from "../../shared/sheet/image.ts";
import { say } from "./words.ts";

/** The pause between two searches, in which the page answers to keys and clicks. */
const PAUSE_MS = 300;

/** Browsers offer cameras only in a secure context. */
export const mayUseCamera = (): boolean => "mediaDevices" in navigator;

export function Camera({ found, failed }: { found: (code: SheetCode) => void; failed: () => void }) {
  const video = useRef<HTMLVideoElement>(null);
  useEffect(() => {
    const opening = navigator.mediaDevices.getUserMedia({ video: { facingMode: "environment", width: 1920 } });
    const search = async (stream: MediaStream): Promise<void> => {
      if (video.current !== null) video.current.srcObject = stream;
      while (video.current !== null) {
        const code = video.current.videoWidth === 0 ? null : await codeOnImage(video.current);
        if (code !== null && video.current !== null) return found(code);
        await new Promise((resolve) => setTimeout(resolve, PAUSE_MS));
      }
    };
    void opening.then(search, failed);
    return () => void opening.then(stop, () => undefined);
  }, []);
  return (
    <>
      <p role="status">{say.holdCode}</p>
      <video class="camera" ref={video} autoplay muted playsInline />
    </>
  );
}

function stop(stream: MediaStream): void {
  for (const track of stream.getTracks()) track.stop();
}
